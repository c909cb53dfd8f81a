# SPDX-License-Identifier: Apache-2.0
# The application of docs/policy-tutorial.md. The pods web and reports connect to the Service db every 5 s.
# The pods have no Deployment, so that their names are fixed.
apiVersion: v1
kind: Namespace
metadata:
  name: shop
---
apiVersion: v1
kind: Service
metadata:
  name: db
  namespace: shop
spec:
  selector:
    app: db
  ports:
  - port: 5432
---
apiVersion: v1
kind: Pod
metadata:
  name: db
  namespace: shop
  labels:
    app: db
spec:
  terminationGracePeriodSeconds: 1
  containers:
  - name: db
    image: docker.io/library/busybox:1.36
    command: [nc, -ll, -p, "5432", -e, sh, -c, echo hello from db]
    ports:
    - containerPort: 5432
---
apiVersion: v1
kind: Pod
metadata:
  name: web
  namespace: shop
  labels:
    app: web
    db-client: "true"
spec:
  terminationGracePeriodSeconds: 1
  containers:
  - name: web
    image: docker.io/library/busybox:1.36
    command: [sh, -c, 'while sleep 5; do nc -w 2 db 5432; done']
---
apiVersion: v1
kind: Pod
metadata:
  name: reports
  namespace: shop
  labels:
    app: reports
spec:
  terminationGracePeriodSeconds: 1
  containers:
  - name: reports
    image: docker.io/library/busybox:1.36
    command: [sh, -c, 'while sleep 5; do nc -w 2 db 5432; done']
