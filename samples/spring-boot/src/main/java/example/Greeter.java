package example;

import io.fluxkeeper.spring.leader.LeaderOnly;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * Prints a greeting every second, but only on the instance that is the leader. The greeting's text is stored in
 * Fluxkeeper.
 */
@SpringBootApplication
@EnableScheduling
public class Greeter {
    @Autowired Environment environment;

    @LeaderOnly
    @Scheduled(fixedRate = 1000)
    void greet() {
        System.out.println(environment.getProperty("greeting", "Hello") + " from the leader");
    }

    public static void main(String[] args) {
        SpringApplication.run(Greeter.class, args);
    }
}
