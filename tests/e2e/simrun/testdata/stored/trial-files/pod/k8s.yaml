apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-api}
spec:
  replicas: 2
  strategy: {rollingUpdate: {maxSurge: 25%, maxUnavailable: 0}}
  template:
    spec:
      terminationGracePeriodSeconds: 20
      containers:
        - name: api
          image: shop:2
          ports: [{name: http, containerPort: 8080}]
          resources: {limits: {memory: 512Mi, cpu: 1}}
          readinessProbe: {httpGet: {path: /, port: http}, periodSeconds: 2}
        - name: proxy
