# SPDX-License-Identifier: Apache-2.0
# Pods with the label db-client=true may connect to db. One policy allows it at each end.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: db-clients
  namespace: shop
spec:
  podSelector:
    matchLabels: {db-client: "true"}
  policyTypes: [Egress]
  egress:
  - to:
    - podSelector:
        matchLabels: {app: db}
    ports:
    - port: 5432
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: db
  namespace: shop
spec:
  podSelector:
    matchLabels: {app: db}
  policyTypes: [Ingress]
  ingress:
  - from:
    - podSelector:
        matchLabels: {db-client: "true"}
    ports:
    - port: 5432
