# Loden for IPv4 and IPv6. First set both networks in config.yml to the pod networks of the cluster
# (--cluster-cidr of kube-controller-manager). Then run:
#	kubectl apply -k deploy/kustomize/dual-stack
# An overlay with the component new-cluster also has the admission policies.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../base
patches:
- path: config.yml
