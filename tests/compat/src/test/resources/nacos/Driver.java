import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.listener.NamingEvent;
import com.alibaba.nacos.api.naming.pojo.Instance;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.Scanner;
import java.util.stream.Collectors;

/** Runs the commands of {@code Application} with any version of Nacos' Java client. */
public class Driver {
    private static final String GROUP = "shop";

    private final NamingService naming;
    private final ConfigService config;

    Driver(Properties properties) throws NacosException {
        naming = NacosFactory.createNamingService(properties);
        config = NacosFactory.createConfigService(properties);
    }

    public static void main(String[] arguments) throws NacosException {
        Properties properties = new Properties();
        properties.setProperty("serverAddr", System.getenv("SERVERS"));
        properties.setProperty("username", System.getenv("USERNAME"));
        properties.setProperty("password", System.getenv("PASSWORD"));
        properties.setProperty("isUseCloudNamespaceParsing", "false");
        Driver driver = new Driver(properties);
        Scanner input = new Scanner(System.in);
        while (input.hasNextLine()) {
            String[] words = input.nextLine().split(" ", 3);
            try {
                System.out.println("reply " + driver.run(words[0], words[1], words[words.length - 1]));
            } catch (NacosException e) {
                System.out.println("reply error " + e);
            }
        }
    }

    private String run(String command, String name, String value) throws NacosException {
        return switch (command) {
            case "list" -> healthy(naming.getAllInstances(name, false));
            case "get" -> Objects.toString(config.getConfig(name, GROUP, 3_000), "");
            case "publish" -> config.publishConfig(name, GROUP, value) ? "ok" : "error";
            case "remove" -> config.removeConfig(name, GROUP) ? "ok" : "error";
            default -> {
                runWithoutResult(command, name, value);
                yield "ok";
            }
        };
    }

    private void runWithoutResult(String command, String name, String value) throws NacosException {
        switch (command) {
            case "register" -> naming.registerInstance(name, instance(value));
            case "deregister" -> naming.deregisterInstance(name, instance(value));
            case "subscribe" ->
                naming.subscribe(
                        name,
                        event -> System.out.println(
                                "instances " + name + " " + healthy(((NamingEvent) event).getInstances())));
            case "listen" ->
                config.addListener(name, GROUP, new AbstractListener() {
                    @Override
                    public void receiveConfigInfo(String content) {
                        System.out.println("content " + name + " " + Objects.toString(content, ""));
                    }
                });
            default -> throw new IllegalArgumentException(command);
        }
    }

    private static Instance instance(String port) {
        Instance instance = new Instance();
        instance.setIp(System.getenv("OWN_ADDRESS"));
        instance.setPort(Integer.parseInt(port));
        instance.setWeight(2.5);
        instance.getMetadata().put("stage", "blue");
        return instance;
    }

    private static String healthy(List<Instance> instances) {
        return instances.stream()
                .filter(Instance::isHealthy)
                .map(Instance::toInetAddr)
                .sorted()
                .collect(Collectors.joining(","));
    }
}
