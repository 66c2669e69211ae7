# A hunt in 1 parts. Each part has seeds of its own and prints JSON lines.
#   job=$(kubectl create -f hunt.yaml -o jsonpath='{.metadata.name}')
#   kubectl wait job/$job --for=jsonpath='{.status.conditions[0].type}' --timeout=-1s
#   kubectl logs -l batch.kubernetes.io/job-name=$job --tail=-1 --ignore-errors | simrun collect -
apiVersion: batch/v1
kind: Job
metadata:
  generateName: simrun-hunt-
  labels:
    app.kubernetes.io/name: simrun-hunt
spec:
  completionMode: Indexed
  completions: 1
  parallelism: 1
  backoffLimitPerIndex: 3
  podFailurePolicy:
    rules:
      # A node was drained: the part runs again.
      - action: Ignore
        onPodConditions:
          - type: DisruptionTarget
      # Exit status 1: the part has found a failure. 2: it has crashed, and its log says where.
      # 3: it has no verdict, as after too short a time.
      # Another attempt would end in the same way. The other parts continue.
      - action: FailIndex
        onExitCodes:
          containerName: simrun
          operator: In
          values: [1, 2, 3]
  template:
    metadata:
      labels:
        app.kubernetes.io/name: simrun-hunt
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      topologySpreadConstraints: # use all machines
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: simrun-hunt
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: simrun
          image: "simrun:1" # must contain simrun on its PATH
          command: ["simrun"]
          args:
            - "hunt"
            - "--json"
            - "--shard=$(JOB_COMPLETION_INDEX)/1"
            - "--jobs=1"
          env:
            - name: TMPDIR
              value: /tmp
          resources:
            requests:
              cpu: "1"
              memory: 1024Mi
            limits:
              memory: 2048Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir: {}
