package dev.store.cli.namespaces;

import dev.store.api.text.SizeText;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a quota limit, such as {@code 10000} or {@code 64MiB}. The word {@code none} yields 0. */
final class QuotaLimitConverter implements ITypeConverter<Long> {
    @Override
    public Long convert(String typed) {
        Long amount = typed.strip().equalsIgnoreCase("none") ? Long.valueOf(0) : SizeText.parse(typed);
        if (amount == null) {
            throw new TypeConversionException("'" + typed + "' (expected: a number, such as 10000 or 64MiB, or none)");
        }
        return amount;
    }
}
