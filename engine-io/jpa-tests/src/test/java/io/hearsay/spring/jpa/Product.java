package io.hearsay.spring.jpa;

import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
@Cacheable
class Product
{
    @Id
    private long id;
    private String name;

    Product()
    {
    }

    Product(final long id, final String name)
    {
        this.id = id;
        this.name = name;
    }

    String name()
    {
        return name;
    }
}
