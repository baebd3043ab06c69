package dev.store.server.discovery.view;

import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.discovery.directory.ServiceDirectory;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Exposes the services that are copied from one region to other modules. */
record CopyDirectory(ServiceView view, String region) implements ServiceDirectory {

    @Override
    public @Nullable ResolvedService service(String namespace, String name) {
        ServiceSnapshot service = view.copies(namespace, region).get(name);
        return service == null ? null : service.known();
    }

    @Override
    public NavigableSet<String> names(String namespace) {
        return view.copies(namespace, region).navigableKeySet();
    }

    @Override
    public List<String> spellings(String namespace, String service) {
        return names(namespace).tailSet(service.toUpperCase(Locale.ROOT)).stream()
                .takeWhile(service::equalsIgnoreCase)
                .toList();
    }

    @Override
    public long revision(String namespace) {
        return view.revision(namespace);
    }

    @Override
    public long absentRevision(String namespace) {
        return view.absentRevision(namespace);
    }

    @Override
    public Set<String> namespaces() {
        return view.namespaces();
    }

    @Override
    public void addListener(ChangeListener changes) {
        view.follow(changes);
    }
}
