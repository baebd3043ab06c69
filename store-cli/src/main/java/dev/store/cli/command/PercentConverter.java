package dev.store.cli.command;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a percentage, written as {@code 10} or {@code 10%}. */
public final class PercentConverter implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String typed) {
        String number = typed.endsWith("%") ? typed.substring(0, typed.length() - 1) : typed;
        try {
            return Integer.valueOf(number.strip());
        } catch (NumberFormatException e) {
            throw new TypeConversionException("'" + typed + "' (expected: a whole number of percent)");
        }
    }
}
