package io.fluxkeeper.spring.shop;

import io.fluxkeeper.spring.config.LiveProperties;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
class ShopController {
    private final LiveProperties<Greeting> greeting;

    ShopController(LiveProperties<Greeting> greeting) {
        this.greeting = greeting;
    }

    @GetMapping("/greeting")
    String greet() {
        return greeting.get().text();
    }
}
