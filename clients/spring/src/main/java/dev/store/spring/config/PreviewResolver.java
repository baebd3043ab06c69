package dev.store.spring.config;

import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.core.Ordered;

/** Resolves every remote import to nothing during an {@link EnabledPreview}, so that no server is contacted twice. */
final class PreviewResolver implements ConfigDataLocationResolver<EntryResource>, Ordered {
    /** A single letter is a Windows drive. */
    private static final Pattern PREFIX = Pattern.compile("([A-Za-z][\\w+.-]+):");

    private static final Set<String> LOCAL = Set.of("classpath", "file", "configtree", "env");

    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        Matcher prefix = PREFIX.matcher(location.getValue());
        return EnabledPreview.isPreview(context) && prefix.lookingAt() && !LOCAL.contains(prefix.group(1));
    }

    @Override
    public List<EntryResource> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return List.of(EntryResource.NONE);
    }
}
