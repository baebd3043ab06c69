version: v2
modules:
  - path: .
    # The names in these directories are those of the protocols of Envoy, etcd and Nacos.
    excludes: [envoy, etcd, nacos]
lint:
  use: [STANDARD]
  # As in etcd, a service is named KV, not KVService, and methods may share messages.
  except: [SERVICE_SUFFIX, RPC_REQUEST_STANDARD_NAME, RPC_RESPONSE_STANDARD_NAME, RPC_REQUEST_RESPONSE_UNIQUE]
  ignore_only:
    # Released enums whose zero value has a meaning.
    ENUM_ZERO_VALUE_SUFFIX:
      - store/raft/v1/command.proto
      - store/v1/access.proto
      - store/v1/cluster.proto
      - store/v1/common.proto
      - store/v1/config.proto
      - store/v1/discovery.proto
      - store/v1/kv.proto
      - store/v1/lock.proto
      - store/v1/watch.proto
