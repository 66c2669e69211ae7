durability: store
services:
  s3:
    command: weed server -dir=data -ip=localhost -ip.bind=0.0.0.0 -master.peers=none -master.telemetry=false -s3 -s3.port.iceberg=0
    environment: {AWS_ACCESS_KEY_ID: test, AWS_SECRET_ACCESS_KEY: test, WEED_MASTER_VOLUME_GROWTH_COPY_1: 1}
    volumes: [data]
  bucket: {command: "curl -sSf -X PUT --aws-sigv4 aws:amz:us-east-1:s3 -u test:test http://s3:8333/test-data", depends_on: [s3]}
node:
  start: >-
    tekagent --obj-store-url s3:8333 --obj-store-username test --obj-store-password test --cluster-name test --location a
    --kafka-listen-address {{.Host}}:{{.Port}} --internal-listen-address {{.Host}}:2323
    --membership-update-interval-ms 1000 --membership-eviction-interval-ms 4000
