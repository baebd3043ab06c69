/** Connection handling below gRPC: protocol detection, and the hand-over of HTTP/1 connections to the HTTP server. */
@NullMarked
package dev.store.server.kernel.transport;

import org.jspecify.annotations.NullMarked;
