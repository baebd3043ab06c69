package shop;

/** The Dubbo service that {@link Provider} exports and {@link Consumer} calls. */
public interface Greeter {
    String greet();
}
