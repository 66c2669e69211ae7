apiVersion: apps/v1
kind: Deployment
metadata:
  name: receipts
spec:
  replicas: 2
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {app: receipts}
  template:
    metadata:
      labels: {app: receipts}
    spec:
      terminationGracePeriodSeconds: 20
      containers:
        - name: receipts
          image: receipts:2
          ports:
            - {name: http, containerPort: 8080}
          livenessProbe:
            httpGet: {path: /health, port: http}
          readinessProbe:
            tcpSocket: {port: http}
            periodSeconds: 5
          resources:
            limits: {memory: 128Mi}
