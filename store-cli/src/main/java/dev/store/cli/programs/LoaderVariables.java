package dev.store.cli.programs;

import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;

/** The variables that make a loader, a shell or a runtime load other code. The publisher of an entry may not choose that code. */
final class LoaderVariables {
    /** Not all of {@code LD_*}, because applications use that prefix too, as in LaunchDarkly's {@code LD_SDK_KEY}. */
    private static final Pattern NAMES = Pattern.compile(String.join(
            "|",
            "LD_(PRELOAD|AUDIT|LIBRARY_PATH|ORIGIN_PATH|DEBUG_OUTPUT|PROFILE|PROFILE_OUTPUT)|DYLD_.*",
            "GCONV_PATH|GLIBC_TUNABLES|LOCPATH|NLSPATH|OPENSSL_(CONF|ENGINES|MODULES)",
            "PATH|BASH_ENV|BASHOPTS|SHELLOPTS|PS4|PROMPT_COMMAND|ZDOTDIR",
            "(JAVA_TOOL|JDK_JAVA|_JAVA)_OPTIONS|CLASSPATH|NODE_(OPTIONS|PATH)",
            "PYTHON(PATH|HOME|STARTUP|USERBASE|WARNINGS)|PERL(5OPT|5LIB|LIB|5DB)|RUBY(OPT|LIB)|GEM_(HOME|PATH)",
            "PHPRC|PHP_INI_SCAN_DIR|LUA_(INIT|PATH|CPATH).*|DOTNET_STARTUP_HOOKS|CORECLR_PROFILER.*"));

    private LoaderVariables() {}

    /** Throws a {@link Rejection} if an entry sets such a variable, and the user has not allowed it. */
    static void check(String entry, Collection<String> names, List<String> allowed) {
        for (String name : names) {
            if (NAMES.matcher(name).matches() && !allowed.contains(name)) {
                throw new Rejection(
                        "entry " + entry + " sets a variable that can load code",
                        name + " (expected: another key, --prefix, or --allow-variable " + name + ")");
            }
        }
    }
}
