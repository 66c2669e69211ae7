# A hunt in {{.Completions}} parts. Each part has seeds of its own and prints JSON lines.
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
  completions: {{.Completions}}
  parallelism: {{.Parallelism}}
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
{{- if .PullSecret}}
      imagePullSecrets:
        - name: {{quote .PullSecret}}
{{- end}}
{{- if .Programs}}
      nodeSelector: # for virtual time
        kubernetes.io/os: linux
        kubernetes.io/arch: amd64
{{- end}}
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
          image: {{quote .Image}} # must contain simrun on its PATH{{if .Images}}, CA certificates, and the files of the project{{else if .Programs}}, and the engine and the services{{end}}
          command: ["simrun"]
          args:
{{- range .Args}}
            - {{quote .}}
{{- end}}
          env:
            - name: TMPDIR
              value: /tmp
{{- if .Programs}}
            - name: XDG_CACHE_HOME
              value: /tmp/cache
{{- end}}
{{- if .Images}}
            - name: TRIAL_IMAGES # simrun pulls them
              value: {{quote .Images}}
{{- end}}
{{- if .PullSecret}}
            - name: DOCKER_CONFIG
              value: /credentials
{{- end}}
          resources:
            requests:
              cpu: "{{.Jobs}}"
              memory: {{.RequestMi}}Mi
            limits:
              memory: {{.LimitMi}}Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: tmp
              mountPath: /tmp
{{- if .PullSecret}}
            - name: credentials
              mountPath: /credentials
              readOnly: true
{{- end}}
{{- if .Corpus}}
            - name: corpus
              mountPath: {{.Corpus}}
{{- end}}
      volumes:
        - name: tmp
          emptyDir: {}
{{- if .PullSecret}}
        - name: credentials
          secret:
            secretName: {{quote .PullSecret}}
            items:
              - key: .dockerconfigjson
                path: config.json
{{- end}}
{{- if .Corpus}}
        - name: corpus # all parts write to it, so it needs the access mode ReadWriteMany
          persistentVolumeClaim:
            claimName: {{quote .Claim}}
{{- end}}
