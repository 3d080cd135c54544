package io.hearsay.spring.jpa;

import org.springframework.boot.autoconfigure.SpringBootApplication;

@SpringBootApplication
class Shop
{
}
