package io.fluxkeeper.samples.solr;

import com.fasterxml.jackson.databind.JsonNode;
import io.fluxkeeper.samples.systems.JsonServers;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * A Solr collection with one document per number. Each digit of the number is indexed as a word. Requests go to any
 * live node.
 */
final class Numbers {
    private static final String ALL = "*:*";

    private final JsonServers solr;
    private final String collection;

    Numbers(List<String> addresses, String collection) {
        this.solr = new JsonServers(addresses);
        this.collection = "/" + collection;
    }

    /** Indexes the number, and returns once every live replica has the document in its transaction log. */
    void index(int number) throws IOException, InterruptedException {
        String digits = String.join(" ", Integer.toString(number).split(""));
        solr.post(collection + "/update", List.of(Map.of("id", Integer.toString(number), "digits", digits)));
    }

    /** The number of searchable documents. A document becomes searchable shortly after it is indexed. */
    int found() throws IOException, InterruptedException {
        return search(ALL, 0).path("numFound").asInt();
    }

    /** The number of documents that contain the digit. */
    int countWithDigit(int digit) throws IOException, InterruptedException {
        return search("digits:" + digit, 0).path("numFound").asInt();
    }

    /**
     * Returns the distinct numbers in the collection. If a number is stored twice, the set has fewer elements than
     * {@link #found} reports.
     */
    TreeSet<Integer> all(int atMost) throws IOException, InterruptedException {
        TreeSet<Integer> ids = new TreeSet<>();
        for (JsonNode document : search(ALL, atMost).path("docs")) {
            ids.add(document.path("id").asInt());
        }
        return ids;
    }

    /** Commits, which makes all indexed documents searchable. */
    void commit() throws IOException, InterruptedException {
        solr.get(collection + "/update?commit=true");
    }

    private JsonNode search(String query, int rows) throws IOException, InterruptedException {
        return solr.get(collection + "/select?fl=id&rows=" + rows + "&q=" + query)
                .path("response");
    }

    /** The data behind Solr's ZooKeeper status page. */
    JsonNode zooKeeperStatus() throws IOException, InterruptedException {
        return solr.get("/admin/zookeeper/status").path("zkStatus");
    }
}
