package dev.store.server.discovery.regions;

import dev.store.api.v1.ServicePolicy;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.discovery.directory.ServiceDirectory;
import java.util.ArrayList;
import java.util.List;

/** Finds the failover targets that can never be used as they are set up. */
public record FailoverTargets(RegionView regions, ServiceDirectory services) {

    /** One line for each such target of a service. */
    public List<String> problems(String namespace, String service, ServicePolicy policy) {
        List<String> problems = new ArrayList<>();
        for (String target : policy.getFailoverList()) {
            String standby = RegionNames.standby(target);
            if (standby == null) {
                if (!regions.importsService(new ImportId(namespace, target), service)) {
                    problems.add(service + " is not imported from " + target + "; run \"store region import " + target
                            + " --service " + service + " -n " + namespace + "\"");
                }
                continue;
            }
            // The same line for a service that does not exist, because the caller may not be allowed to know.
            ResolvedService other = services.service(namespace, standby);
            if (other == null || !other.policy().getStandbyForList().contains(service)) {
                problems.add(standby + " has not agreed to be the standby of " + service
                        + "; its owner must run \"store service policy " + standby + " --standby-for " + service
                        + " -n " + namespace + "\"");
            }
        }
        return problems;
    }
}
