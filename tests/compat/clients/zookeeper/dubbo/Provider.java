package shop;

import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;

/** A Dubbo provider whose greeting names its port. System properties configure it. */
public class Provider implements Greeter {
    public static void main(String[] arguments) {
        ServiceConfig<Greeter> service = new ServiceConfig<>();
        service.setInterface(Greeter.class);
        service.setRef(new Provider());
        DubboBootstrap dubbo = DubboBootstrap.getInstance().service(service).start();
        System.out.println("exported");
        dubbo.await();
    }

    @Override
    public String greet() {
        return "hello from " + System.getProperty("dubbo.protocol.port");
    }
}
