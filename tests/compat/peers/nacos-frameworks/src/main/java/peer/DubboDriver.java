package peer;

import java.util.Scanner;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;

/** A Dubbo application that answers the commands {@code export}, {@code refer} and {@code call NAME}. System properties configure it. */
public class DubboDriver {
    private static final String VERSION = "1.0.0";

    private final ReferenceConfig<Greeter> reference = new ReferenceConfig<>();

    public static void main(String[] arguments) {
        DubboDriver driver = new DubboDriver();
        Scanner input = new Scanner(System.in);
        while (input.hasNextLine()) {
            try {
                System.out.println("reply " + driver.run(input.nextLine().split(" ")));
            } catch (RuntimeException e) {
                System.out.println("reply error " + e);
            }
        }
    }

    private String run(String[] words) {
        return switch (words[0]) {
            case "export" -> export();
            case "refer" -> refer();
            case "call" -> reference.get().greet(words[1]);
            default -> throw new IllegalArgumentException(words[0]);
        };
    }

    private static String export() {
        ServiceConfig<Greeter> service = new ServiceConfig<>();
        service.setInterface(Greeter.class);
        service.setVersion(VERSION);
        service.setRef(name -> "hello " + name + " from " + System.getenv("OWN_ADDRESS"));
        DubboBootstrap.getInstance().service(service).start();
        return "ok";
    }

    private String refer() {
        reference.setInterface(Greeter.class);
        reference.setVersion(VERSION);
        reference.setTimeout(30_000);
        DubboBootstrap.getInstance().reference(reference).start();
        return "ok";
    }
}
