package shop;

import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;
import org.apache.dubbo.rpc.RpcException;

/** A Dubbo consumer that prints five greetings a second. It stops at the first call that finds no provider, or that fails there. */
public class Consumer {
    public static void main(String[] arguments) throws InterruptedException {
        ReferenceConfig<Greeter> reference = new ReferenceConfig<>();
        reference.setInterface(Greeter.class);
        reference.setCluster("failfast");
        reference.setTimeout(30_000);
        DubboBootstrap.getInstance().reference(reference).start();
        Greeter greeter = reference.get();
        while (true) {
            System.out.println(greet(greeter));
            Thread.sleep(200);
        }
    }

    /**
     * Dubbo refuses a call, without sending it, if its provider leaves the list just after the call has chosen it. That also happens on
     * ZooKeeper when Curator creates an instance again. Only this error is retried, and only once.
     */
    private static String greet(Greeter greeter) {
        try {
            return greeter.greet();
        } catch (RpcException e) {
            if (!e.getMessage().endsWith("This invoker has been destroyed!")) {
                throw e;
            }
            System.out.println("the provider has left the list; calling again");
            return greeter.greet();
        }
    }
}
