package shop;

import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;

/** A Dubbo consumer that prints five greetings a second. It never retries, and stops at the first failed call. */
public class Consumer {
    public static void main(String[] arguments) throws InterruptedException {
        ReferenceConfig<Greeter> reference = new ReferenceConfig<>();
        reference.setInterface(Greeter.class);
        reference.setCluster("failfast");
        reference.setTimeout(30_000);
        DubboBootstrap.getInstance().reference(reference).start();
        Greeter greeter = reference.get();
        while (true) {
            System.out.println(greeter.greet());
            Thread.sleep(200);
        }
    }
}
