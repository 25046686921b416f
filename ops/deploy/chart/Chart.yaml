apiVersion: v2
name: byssus
description: A distributed key-value platform for derived data, on an external Kafka cluster
type: application
version: 0.1.0
kubeVersion: ">=1.30.0-0"
