package io.hearsay.spring.example;

import io.hearsay.Hearsay;
import io.hearsay.Message;
import io.hearsay.spring.HearsayListener;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/**
 * The example application in SPRING.md. The guide omits the {@code final} modifiers.
 */
@SpringBootApplication
public class Limits
{
    public static void main(final String[] args)
    {
        SpringApplication.run(Limits.class, args)
            .getBean(Hearsay.class).topic("limits.changed").publish("EURUSD=1000000");
    }

    @HearsayListener("limits.changed")
    void onChange(final Message<String> change)
    {
        System.out.println(change.sender().name() + ": " + change.value());
    }
}
