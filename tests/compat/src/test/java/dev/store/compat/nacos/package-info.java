/** Tests with Nacos' real clients and the frameworks that use them. Start at {@code NacosCluster} and {@code Application}. */
@NullMarked
package dev.store.compat.nacos;

import org.jspecify.annotations.NullMarked;
