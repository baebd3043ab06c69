package dev.store.cli.leases;

import picocli.CommandLine.ITypeConverter;

/** Parses a lease id. It is decimal, or hexadecimal after {@code 0x}, as ZooKeeper's tools print the id of a session. */
final class LeaseIdConverter implements ITypeConverter<Long> {
    @Override
    public Long convert(String typed) {
        return typed.startsWith("0x") ? Long.parseUnsignedLong(typed.substring(2), 16) : Long.parseLong(typed);
    }
}
