package peer;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Scanner;
import java.util.stream.Collectors;
import org.apache.seata.config.ConfigurationFactory;
import org.apache.seata.discovery.registry.RegistryFactory;

/**
 * Uses Seata's registry and configuration as its coordinator and its clients do. It answers the commands {@code register PORT},
 * {@code deregister PORT}, {@code lookup TRANSACTION_GROUP} and {@code get KEY}. The file {@code registry.conf} configures it.
 */
public class SeataDriver {
    public static void main(String[] arguments) throws Exception {
        Scanner input = new Scanner(System.in);
        while (input.hasNextLine()) {
            System.out.println("reply " + run(input.nextLine().split(" ")));
        }
    }

    private static String run(String[] words) throws Exception {
        return switch (words[0]) {
            case "register" -> {
                RegistryFactory.getInstance().register(own(words[1]));
                yield "ok";
            }
            case "deregister" -> {
                RegistryFactory.getInstance().unregister(own(words[1]));
                yield "ok";
            }
            case "lookup" -> lookUp(words[1]);
            case "get" -> ConfigurationFactory.getInstance().getConfig(words[1]);
            default -> throw new IllegalArgumentException(words[0]);
        };
    }

    private static String lookUp(String transactionGroup) throws Exception {
        List<InetSocketAddress> coordinators = RegistryFactory.getInstance().lookup(transactionGroup);
        return coordinators.stream()
                .map(address -> address.getHostString() + ":" + address.getPort())
                .sorted()
                .collect(Collectors.joining(","));
    }

    private static InetSocketAddress own(String port) {
        return new InetSocketAddress(System.getenv("OWN_ADDRESS"), Integer.parseInt(port));
    }
}
