/**
 * The control plane of proxies and gRPC applications: xDS v3 over one stream (ADS). It owns nothing: what it sends is made from
 * services and traffic policies as this member knows them. See docs/guides/xds.md.
 */
@NullMarked
package dev.store.server.compat.xds;

import org.jspecify.annotations.NullMarked;
