package dev.store.server.testing;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** What Curator 5.8, Spring Cloud Zookeeper 4.3 and Dubbo 3.3 write, without some of the fields that Store ignores. */
public final class ZooKeeperRegistrations {
    public static final String CURATOR = """
            {"name":"plain","id":"one","address":"10.0.0.1","port":8081,"sslPort":null,"payload":null,\
            "registrationTimeUTC":1798683640830,"serviceType":"DYNAMIC","uriSpec":null}""";

    public static final String SPRING = """
            {"name":"client","id":"9f030b09","address":"10.0.0.2","port":8080,"sslPort":null,"payload":{\
            "@class":"org.springframework.cloud.zookeeper.discovery.ZookeeperInstance","id":"client","name":"client",\
            "metadata":{"zone":"a","instance_status":"UP"}},"registrationTimeUTC":1798683632968,"serviceType":"DYNAMIC",\
            "uriSpec":{"parts":[{"value":"scheme","variable":true},{"value":"://","variable":false}]}}""";

    public static final String DUBBO_APPLICATION = """
            {"name":"greeter","id":"10.0.0.3:50051","address":"10.0.0.3","port":50051,"sslPort":null,"payload":{\
            "@class":"org.apache.dubbo.registry.zookeeper.ZookeeperInstance","id":"10.0.0.3:50051","name":"greeter",\
            "metadata":{"dubbo.endpoints":"[{\\"port\\":20880,\\"protocol\\":\\"dubbo\\"},\
            {\\"port\\":50051,\\"protocol\\":\\"tri\\"}]","dubbo.metadata-service.url-params":\
            "{\\"version\\":\\"2.0.0\\",\\"weight\\":\\"50\\",\\"port\\":\\"50051\\",\\"protocol\\":\\"tri\\"}",\
            "dubbo.metadata.storage-type":"local","meta-v":"2.0.0","timestamp":"1798683630299"}},\
            "registrationTimeUTC":1798683632085,"serviceType":"DYNAMIC","uriSpec":null}""";

    public static final String DUBBO_URL =
            "tri://10.0.0.3:50051/shop.Greeter?application=greeter&dubbo=2.0.2&dynamic=true"
                    + "&group=blue&interface=shop.Greeter&methods=greet&prefer.serialization=hessian2,fastjson2&release=3.3.6"
                    + "&revision=1.2.0&side=provider&timestamp=1798683630299&version=1.2.0&weight=50";

    private ZooKeeperRegistrations() {}

    /** The name of a provider's node. */
    public static String encoded(String url) {
        return URLEncoder.encode(url, StandardCharsets.UTF_8);
    }
}
