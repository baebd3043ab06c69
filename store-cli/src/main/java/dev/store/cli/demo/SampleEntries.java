package dev.store.cli.demo;

import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigType;
import java.util.List;

/** The contents and histories of the sample configuration entries. */
final class SampleEntries {
    /** A later version of an entry, which replaces one string of the version before it. */
    record Edit(String author, String reason, String from, String to) {}

    /** An entry, with its first version and the edits that follow. */
    record Entry(String path, ConfigType type, String author, String description, String content, List<Edit> edits) {
        ConfigKey key() {
            int slash = path.indexOf('/');
            return ConfigKey.newBuilder()
                    .setGroup(path.substring(0, slash))
                    .setName(path.substring(slash + 1))
                    .build();
        }
    }

    static final Entry FEES = new Entry(
            "payments/fees.yaml",
            ConfigType.CONFIG_TYPE_YAML,
            "payments-team",
            "Fees and limits for each payment method",
            """
            # Amounts are in cents.
            currency: EUR
            methods:
              card:
                percent: 2.9
                fixed: 30
              sepa:
                percent: 0.8
                fixed: 0
              wallet:
                percent: 2.5
                fixed: 10
            limits:
              perPayment: 500000
              perDay: 2000000
            refunds:
              windowDays: 14
              returnFee: false
            """,
            List.of(
                    new Edit("finance-team", "Apply the new card processor contract", "percent: 2.9", "percent: 2.4"),
                    new Edit("support-team", "Extend refunds for the holidays", "windowDays: 14", "windowDays: 30"),
                    new Edit("risk-team", "Lower the daily limit after chargebacks", "2000000", "1500000")));

    static final String FEES_SCHEMA = """
            {
              "type": "object",
              "required": ["currency", "methods", "limits"],
              "properties": {
                "currency": {"enum": ["EUR", "GBP", "USD"]},
                "methods": {
                  "type": "object",
                  "additionalProperties": {
                    "type": "object",
                    "required": ["percent", "fixed"],
                    "properties": {
                      "percent": {"type": "number", "minimum": 0, "maximum": 10},
                      "fixed": {"type": "integer", "minimum": 0}
                    }
                  }
                },
                "limits": {"type": "object", "additionalProperties": {"type": "integer", "minimum": 1}}
              }
            }
            """;

    static final Entry PROCESSOR = new Entry(
            "payments/processor.json",
            ConfigType.CONFIG_TYPE_JSON,
            "payments-team",
            "Connection to the card processor",
            """
            {
              "endpoint": "https://cards.example.com/v2",
              "timeoutMillis": 2000,
              "retries": 2,
              "threeDSecure": {"enabled": true, "aboveCents": 3000}
            }
            """,
            List.of(new Edit("on-call", "The processor is slow at peak hours", "2000", "3500")));

    /** The canary release of {@link #PROCESSOR}. */
    static final Edit CANARY = new Edit("payments-team", "Try version 3 of the processor's API", "/v2", "/v3");

    static final List<Entry> ALL = List.of(
            FEES,
            PROCESSOR,
            new Entry(
                    "storefront/features.json",
                    ConfigType.CONFIG_TYPE_JSON,
                    "web-team",
                    "Feature flags",
                    """
                    {
                      "oneClickCheckout": false,
                      "recommendations": true,
                      "searchSuggestions": {"enabled": true, "maxItems": 8}
                    }
                    """,
                    List.of(new Edit("web-team", "Launch one-click checkout", "false", "true"))),
            new Entry(
                    "storefront/banner.txt",
                    ConfigType.CONFIG_TYPE_TEXT,
                    "marketing-team",
                    "The banner above every page",
                    "Free shipping on orders over 50 €\n",
                    List.of(new Edit("marketing-team", "Winter sale", "50", "25"))),
            new Entry(
                    "orders/application.properties",
                    ConfigType.CONFIG_TYPE_PROPERTIES,
                    "checkout-team",
                    "Database and timeouts",
                    """
                    db.url=jdbc:postgresql://198.51.100.200:5432/orders
                    db.pool.size=10
                    payments.timeout=4s
                    reservation.expiry=15m
                    """,
                    List.of(new Edit("on-call", "Requests waited for connections", "size=10", "size=20"))),
            new Entry("orders/logback.xml", ConfigType.CONFIG_TYPE_XML, "checkout-team", "Log levels", """
                    <configuration>
                      <logger name="com.example.orders" level="INFO"/>
                      <root level="WARN"/>
                    </configuration>
                    """, List.of()),
            new Entry(
                    "inventory/warehouses.toml",
                    ConfigType.CONFIG_TYPE_TOML,
                    "logistics-team",
                    "Warehouses and their cut-off times",
                    """
                    reorder_below = 25

                    [north]
                    cutoff = "16:00"
                    countries = ["DE", "DK", "NL"]

                    [south]
                    cutoff = "14:30"
                    countries = ["ES", "FR", "IT"]
                    """,
                    List.of()),
            SampleTraffic.PAYMENTS,
            SampleTraffic.ORDERS,
            SampleTraffic.GATEWAY);

    private SampleEntries() {}
}
