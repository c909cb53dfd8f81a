# Loden with the backend udp (docs/backends/README.md). First set the network in config.yml to the pod network of the
# cluster (--cluster-cidr of kube-controller-manager). Then run:
#	kubectl apply -k deploy/kustomize/udp
# An overlay with the component new-cluster also has the admission policies.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../base
patches:
- path: config.yml
- path: device.yml
