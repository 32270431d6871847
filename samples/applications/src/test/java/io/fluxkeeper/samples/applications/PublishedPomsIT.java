package io.fluxkeeper.samples.applications;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

class PublishedPomsIT {
    private static final String INHERITED_EXCLUSIONS = "//*[local-name()='dependency']"
            + "[*[local-name()='scope'][.='compile' or .='runtime']]//*[local-name()='exclusion']";

    /** An exclusion also applies to the application's own use of that library, if Maven picks our occurrence of it. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "core/api",
                "core",
                "reactive-client/link",
                "reactive-client",
                "reactive-client/spring-boot-starter",
                "rsocket-server"
            })
    void applicationsInheritOnlyExclusionsThatAreKnownToBeNeeded(String module) throws Exception {
        Path pom = Path.of("../..", module, "target/published-pom.xml");
        XPath xpath = XPathFactory.newInstance().newXPath();
        NodeList nodes = (NodeList)
                xpath.evaluate(INHERITED_EXCLUSIONS, new InputSource(pom.toUri().toString()), XPathConstants.NODESET);
        List<String> exclusions = new ArrayList<>();
        for (int i = 0; i < nodes.getLength(); i++) {
            exclusions.add(xpath.evaluate(
                    "concat(*[local-name()='artifactId'], ' from ', ../../*[local-name()='artifactId'])",
                    nodes.item(i)));
        }

        assertThat(exclusions).isSubsetOf("reactor-netty-http from rsocket-transport-netty");
    }
}
