package dev.store.released;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Derives from a line of the {@link ReleasedLists} the names by which the changelog refers to it. */
public final class ReleasedNames {
    private static final Pattern EXIT_CODE = Pattern.compile("exit code (?:of )?(\\w+): \\d+");
    private static final Pattern ALIAS = Pattern.compile("(.+) \\S+ is also (\\S+)");
    private static final Pattern FLAG = Pattern.compile("(.+?)(?: demands)? (-\\S+).*");

    private ReleasedNames() {}

    /** Returns the line's own name, followed by the names of what contains it, such as the command of a flag. */
    static List<String> of(String file, String line) {
        Matcher exitCode = EXIT_CODE.matcher(line);
        if (exitCode.matches()) {
            return List.of(exitCode.group(1));
        }
        if (line.startsWith("public ")) {
            String declaration = line.replaceFirst("\\(.*", "");
            return java(declaration.substring(declaration.lastIndexOf(' ') + 1), line.contains("("));
        }
        String first = line.replaceFirst("^(message|rpc|[A-Z]+) ", "").replaceFirst(" .*", "");
        return switch (file) {
            case "commands.txt" -> command(line);
            case "entry-points.txt" -> java(first, false);
            case "protos.txt" -> withParents(first, '.');
            case "gateway.txt" -> withParents(first.replaceAll("^edge\\.|\\[\\d+]", ""), '.');
            case "chart-values.txt" ->
                withParents(first.replaceFirst("^default\\.(.+)|^schema\\.(.+)\\.[^.]+$", "$1$2"), '.');
            default -> List.of(first);
        };
    }

    /**
     * Returns the names of a Java type or member, without the package: {@code Type.method} or {@code new Type}, and then {@code Type}.
     *
     * @param callable whether it is a method or constructor. A constructor has the qualified name of its type.
     */
    public static List<String> java(String qualifiedName, boolean callable) {
        String name =
                qualifiedName.replaceFirst("^([a-z]\\w*\\.)+(?=[A-Z])", "").replace('$', '.');
        List<String> names = withParents(name, '.');
        boolean constructor = callable && Character.isUpperCase(name.charAt(name.lastIndexOf('.') + 1));
        return constructor
                ? Stream.concat(Stream.of("new " + name), names.stream()).toList()
                : names;
    }

    private static List<String> command(String line) {
        Matcher alias = ALIAS.matcher(line);
        if (alias.matches()) {
            List<String> names = withParents(line.replaceFirst(" is also .*", ""), ' ');
            names.add(0, alias.group(1) + " " + alias.group(2));
            return names;
        }
        Matcher flag = FLAG.matcher(line);
        if (flag.matches()) {
            List<String> names = withParents(flag.group(1) + " " + flag.group(2), ' ');
            names.add(flag.group(2));
            return names;
        }
        return withParents(line.replaceFirst("( demands)? argument .*", ""), ' ');
    }

    private static List<String> withParents(String name, char separator) {
        List<String> names = new ArrayList<>();
        for (int end = name.length(); end > 0; end = name.lastIndexOf(separator, end - 1)) {
            names.add(name.substring(0, end));
        }
        return names;
    }
}
