# A third-party connector, which the manuals of earlier releases recommend. See EventSourcesTest.
apiVersion: byssus/v1
kind: Connector
metadata: {name: from-web}
spec:
  class: org.apache.kafka.connect.mirror.MirrorSourceConnector
  config:
    source.cluster.alias: web
    source.cluster.bootstrap.servers: %s
    source.consumer.isolation.level: read_committed
    target.cluster.bootstrap.servers: ${kafka:bootstrap.servers}
    topics: clicks
    replication.factor: 1
    key.converter: org.apache.kafka.connect.converters.ByteArrayConverter
    value.converter: org.apache.kafka.connect.converters.ByteArrayConverter
    header.converter: org.apache.kafka.connect.converters.ByteArrayConverter
    emit.offset-syncs.enabled: false
    sync.topic.acls.enabled: false
---
apiVersion: byssus/v1
kind: Signal
metadata: {name: clicks}
spec:
  topic: web.clicks
  user: kafka.key
  time: kafka.timestamp
  value: "{'page': event.page, 'trace': kafka.headers[?'trace-id']}"
