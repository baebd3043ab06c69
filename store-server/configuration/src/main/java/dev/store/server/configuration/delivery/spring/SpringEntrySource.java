package dev.store.server.configuration.delivery.spring;

import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigKey;
import java.util.List;

/** Synchronous access to configuration entries, which take the place of the files in a Config Server's repository. */
interface SpringEntrySource {
    /** Returns the entries that exist, in the order of the keys. */
    List<ConfigEntry> existing(List<ConfigKey> keys);

    /** Returns the documents of an entry, in the order of the file. */
    List<SpringDocument> documents(ConfigEntry entry);

    /** Returns the budget of the response that is built from these entries. */
    ResponseBudget budget();
}
