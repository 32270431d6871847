package io.fluxkeeper.samples.liveconfig;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fluxkeeper.core.browser.Browser;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Drives the page in headless Chromium, as a user would. */
@Tag("slow")
class BrowserIT {
    private static final String GREETING = "#entries li:nth-child(1) ";
    private static final String CONNECTIONS = "#entries li:nth-child(2) ";
    private static final String REQUESTS = "#entries li:nth-child(3) ";

    @TempDir
    private static Path directory;

    private static RunningSample sample;
    private static Browser browser;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        assumeTrue(
                Browser.isInstalled(),
                "the page is not tested: there is no chromedriver (apt-get install chromium chromium-driver)");
        sample = RunningSample.start(directory);
        browser = Browser.start(directory);
        browser.open(sample.page());
        browser.awaitText("#link", "live");
    }

    @AfterAll
    static void end() throws IOException, InterruptedException {
        if (browser != null) {
            browser.close();
        }
        if (sample != null) {
            sample.close();
        }
    }

    @Test
    void userContentIsEscaped() throws Exception {
        String written = "<b onclick=\"document.title='clicked'\">bold</b><img src=x onerror=\"document.title='run'\">";
        browser.awaitText(GREETING, "greeting");
        browser.type(GREETING + "textarea", written);
        browser.click(GREETING + "[type=submit]");

        browser.awaitText("#greeting", written);
        browser.awaitText("#log", written);
        assertThat(browser.run("return document.querySelectorAll('main b, main img').length")
                        .asInt())
                .isZero();
        browser.click("#greeting");
        assertThat(browser.run("return document.title").asText()).isEqualTo("Live configuration");
    }

    @Test
    void staleUpdateIsRejectedAndCanBeRetried() throws Exception {
        browser.awaitText(CONNECTIONS, "limits/connections");
        browser.type(CONNECTIONS + "textarea", "31");
        sample.set("limits/connections", "30");
        browser.awaitText("#values", "limits/connections\n30");
        browser.click(CONNECTIONS + "[type=submit]");

        browser.awaitText(CONNECTIONS + ".said", "Someone else changed this entry");
        browser.awaitText(CONNECTIONS + ".said", "Now it is “30”");
        assertThat(browser.text("#values")).contains("limits/connections\n30");
        browser.click(CONNECTIONS + "[type=submit]");
        browser.awaitText("#values", "limits/connections\n31");
    }

    @Test
    void pageSurvivesLeaderFailure() throws Exception {
        browser.awaitText("#peers", "leads");
        int leader = browser.run(
                                "return [...document.querySelectorAll('#peers li')].findIndex(p => p.innerText.includes('leads'))")
                        .asInt()
                + 1;
        browser.click("#peers li:nth-child(" + leader + ") button");
        browser.awaitText("#peers li:nth-child(" + leader + ")", "does not answer");
        browser.type(REQUESTS + "textarea", "many");
        browser.click(REQUESTS + "[type=submit]");

        browser.awaitText("#failure", "many");
        assertThat(browser.text("#values")).contains("limits/requests\n100");
        browser.type(REQUESTS + "textarea", "200");
        browser.click(REQUESTS + "[type=submit]");
        browser.awaitText("#values", "limits/requests\n200");
        browser.click("#peers li:nth-child(" + leader + ") button");
        browser.awaitText("#peers li:nth-child(" + leader + ")", "follows");
        assertThat(browser.text("#reason")).isEmpty();
    }
}
