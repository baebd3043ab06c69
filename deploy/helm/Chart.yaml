apiVersion: v2
name: store
description: A Store cluster with TLS and access control
type: application
version: 0.4.0
appVersion: 0.4.0
kubeVersion: ">=1.27.0-0"
