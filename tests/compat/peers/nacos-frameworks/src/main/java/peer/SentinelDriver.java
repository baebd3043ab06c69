package peer;

import com.alibaba.csp.sentinel.SphO;
import com.alibaba.csp.sentinel.datasource.nacos.NacosDataSource;
import com.alibaba.csp.sentinel.slots.block.flow.FlowRule;
import com.alibaba.csp.sentinel.slots.block.flow.FlowRuleManager;
import com.alibaba.fastjson.JSON;
import java.util.Properties;
import java.util.Scanner;

/** An application that takes Sentinel's flow rules from the entry that system properties name. It answers {@code enter RESOURCE}. */
public class SentinelDriver {
    public static void main(String[] arguments) {
        Properties properties = new Properties();
        properties.setProperty("serverAddr", System.getenv("SERVERS"));
        properties.setProperty("username", System.getenv("USERNAME"));
        properties.setProperty("password", System.getenv("PASSWORD"));
        FlowRuleManager.register2Property(new NacosDataSource<>(
                        properties,
                        System.getProperty("rules.group"),
                        System.getProperty("rules.data-id"),
                        rules -> JSON.parseArray(rules, FlowRule.class))
                .getProperty());
        Scanner input = new Scanner(System.in);
        while (input.hasNextLine()) {
            boolean passed = SphO.entry(input.nextLine().split(" ")[1]);
            if (passed) {
                SphO.exit();
            }
            System.out.println(passed ? "reply passed" : "reply blocked");
        }
    }
}
