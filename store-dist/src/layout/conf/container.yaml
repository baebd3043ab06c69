# Settings of a node in the container image: a cluster of one node, for clients that connect to the published port 7400.
# The node starts only with TLS and access control: set the tls.* settings and access.root-password-file.
# Override them with variables such as STORE_CLIENT_ADVERTISE, or name another file with STORE_CONFIG.
node:
  data: /var/lib/store/data
client:
  listen: 0.0.0.0:7400
  advertise: 127.0.0.1:7400
