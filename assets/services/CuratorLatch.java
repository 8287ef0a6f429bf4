// The LeaderLatch of Apache Curator. The service asks it before each batch whether it still leads.
//
//     sudo apt install zookeeper python3-kazoo libcurator-recipes-java default-jdk-headless
//     export CLASSPATH=.$(printf ':/usr/share/java/%s.jar' curator-recipes curator-framework curator-client zookeeper guava slf4j-nop)
//     javac CuratorLatch.java
//     ringleader survey --store zookeeper --lease 5s --works 'processing batch' -- java CuratorLatch
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.retry.ExponentialBackoffRetry;

public class CuratorLatch {
    static final int SESSION_MS = 5000, CONNECT_MS = 5000;

    public static void main(String[] arguments) throws Exception {
        String hosts = System.getenv().getOrDefault("ZOOKEEPER_HOSTS", "localhost:2181");
        CuratorFramework client = CuratorFrameworkFactory.newClient(
            hosts, SESSION_MS, CONNECT_MS, new ExponentialBackoffRetry(1000, 3));
        client.start();

        LeaderLatch latch = new LeaderLatch(client, "/job");
        latch.start();
        for (int batch = 1; ; batch++) {
            latch.await(); // returns at once while it leads
            System.out.println("processing batch " + batch);
            Thread.sleep(100);
        }
    }
}
