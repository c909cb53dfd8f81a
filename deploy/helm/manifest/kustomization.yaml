# deploy/kube-loden.yml has these files in this order, and then canary.yml and admission.yml. Here these are in
# components: overlays may expect one DaemonSet, and a running cluster needs a check before it gets the policies.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- namespace.yml
- rbac.yml
- config.yml
- daemonset.yml
