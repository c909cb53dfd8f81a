# Stops the build unless the container kube-flannel starts flanneld directly. In Loden's image that path is the agent,
# and there is no shell. pod.yml has moved this container to the front.
- {op: test, path: /spec/template/spec/containers/0/command/0, value: /opt/bin/flanneld}
