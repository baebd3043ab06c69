"""Messages and stubs, generated from the protos of store.v1. Do not edit."""
