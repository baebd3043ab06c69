import java.util.Hashtable;
import javax.naming.directory.InitialDirContext;

/** Looks up a name with the JDK's own DNS provider: `java Lookup.java NAME TYPE PORT…`. */
class Lookup {
    public static void main(String[] args) throws Exception {
        StringBuilder urls = new StringBuilder();
        for (int i = 2; i < args.length; i++) {
            urls.append("dns://127.0.0.1:").append(args[i]).append(' ');
        }
        Hashtable<String, String> settings = new Hashtable<>();
        settings.put("java.naming.factory.initial", "com.sun.jndi.dns.DnsContextFactory");
        settings.put("java.naming.provider.url", urls.toString().strip());
        var found = new InitialDirContext(settings)
                .getAttributes(args[0], new String[] {args[1]})
                .get(args[1]);
        for (int i = 0; i < found.size(); i++) {
            System.out.println(found.get(i));
        }
    }
}
